import type { Overview } from '../src/api.js';

/** Shows what `kv doctor` says. */
export function Findings({
  findings,
  isCheckingQueues,
  isStale,
}: Pick<Overview, 'findings' | 'isCheckingQueues'> & { readonly isStale: boolean }) {
  if (isStale)
    return (
      <section class="card findings" aria-label="Health">
        <h2 class="figure bad">The health of the cluster is unknown.</h2>
      </section>
    );
  const problems = findings.filter(({ severity }) => severity === 'problem').length;
  const counts = [countOf(problems, 'problem'), countOf(findings.length - problems, 'warning')].flat();
  const tone = problems > 0 ? 'bad' : findings.length > 0 ? 'warn' : isCheckingQueues ? 'muted' : 'good';
  const otherwise = isCheckingQueues
    ? 'Checking the job queues…'
    : 'All nodes are serving, and nothing is wrong.';
  return (
    <section class="card findings" aria-label="Health">
      <h2 class={`figure ${tone}`}>{counts.join(' and ') || otherwise}</h2>
      {findings.length > 0 && (
        <ul tabIndex={0}>
          {findings.map(({ severity, what, advice }, index) => (
            <li key={index}>
              <strong class={severity === 'problem' ? 'bad' : 'warn'}>{severity}:</strong> {what}
              <p class="muted">
                {advice.split('`').map((text, at) => (at % 2 === 0 ? text : <code key={at}>{text}</code>))}
              </p>
            </li>
          ))}
        </ul>
      )}
    </section>
  );
}

function countOf(count: number, noun: string): string[] {
  return count === 0 ? [] : [`${count} ${noun}${count === 1 ? '' : 's'}`];
}
