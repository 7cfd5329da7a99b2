import { randomBytes } from 'node:crypto';
import { join } from 'node:path';

/** Points kubectl and Helm at a new namespace of the named cluster, which admits only pods that meet the standard `restricted`. */
export async function enterNamespace({ shell, atEnd }) {
  const { run, attempt, env } = shell;
  const namespace = `kv-test-${randomBytes(3).toString('hex')}`;
  const file = join(shell.directory, '../kubeconfig');
  await run(
    'KUBECONFIG=$1 kubectl config view --minify --flatten --context "$2" > "$3" && chmod 600 "$3"',
    ...[process.env.KUBECONFIG ?? '', process.env.KV_DEPLOY_CONTEXT, file],
  );
  env.KUBECONFIG = file;
  await run(
    `kubectl create namespace ${namespace} && kubectl config set-context --current --namespace ${namespace}`,
  );
  atEnd(async (hasFailed) => {
    const logs =
      'for pod in $(kubectl get pods -o name); do echo "-- $pod"; kubectl logs "$pod" --all-containers --tail 15 || true; done';
    if (hasFailed) console.log((await attempt(`kubectl get pods,pvc,jobs -o wide; ${logs}`)).output);
    await run(
      `helm list --short | xargs -r helm uninstall; kubectl delete namespace ${namespace} --timeout 5m`,
    );
  });
  await run(`kubectl label namespace ${namespace} pod-security.kubernetes.io/enforce=restricted`);

  const get = async (what) => JSON.parse(await run(`kubectl get ${what} -o json`));
  const podsOf = async (selector) => (await get(`pods -l ${selector}`)).items;
  return {
    namespace,
    get,
    podsOf,
    /** Names each container that runs. A pod that was replaced or restarted has another entry. */
    instancesOf: async (selector) =>
      (await podsOf(selector)).map(({ status }) => status.containerStatuses?.[0].containerID),
    untilReady: (pod) =>
      run(`until kubectl wait pod/${pod} --for=condition=Ready --timeout=10m; do sleep 2; done`),
  };
}
