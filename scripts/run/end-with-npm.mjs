const checkEveryMs = 500;

/** npm passes on the signals that it can catch. Killed with SIGKILL it cannot, so its disappearance ends us too. */
export function endWithNpm() {
  if (process.env.npm_lifecycle_event === undefined) return;
  const npm = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === npm && exists(npm)) return;
    clearInterval(timer);
    process.kill(process.pid, 'SIGTERM');
  }, checkEveryMs);
  timer.unref();
}

/** On Windows a process keeps the id of its parent after the parent has ended. */
function exists(pid) {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error.code !== 'ESRCH';
  }
}
