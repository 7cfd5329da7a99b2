/** Gives the nodes and the gateway new certificates of the same authority. They read them without a restart. */
import { newCertificates } from './credentials.mjs';
import { call, inNamespace } from './kubernetes.mjs';

for (const [secret, stringData] of Object.entries(await newCertificates())) {
  await call('PATCH', inNamespace(`secrets/${secret}`), { body: { stringData } });
  console.log(`renewed ${secret}`);
}
