/** No two users have the same e-mail address: `npm start`, and in another terminal `node examples/unique-index.mjs`. */
import { KvClient } from '@kv/client';

const userKey = (id) => `user:${id}`;
const indexKey = (email) => `user-by-email:${email.toLowerCase()}`;

/**
 * Keeps each user under the id, and the id under the address. A transaction writes both, so the index never disagrees with the users.
 *
 * @param store with `valueEncoding: 'json'`
 */
export function createUserDirectory(store) {
  return {
    /** Creates a user, or changes the given fields. Returns false, and changes nothing, if another user has the address. */
    save: (user) =>
      store.transaction(async (tx) => {
        const [old, ownerId] = await Promise.all([tx.get(userKey(user.id)), tx.get(indexKey(user.email))]);
        if (ownerId !== undefined && ownerId !== user.id) return false;
        if (old !== undefined) tx.delete(indexKey(old.email));
        tx.put(indexKey(user.email), user.id);
        tx.put(userKey(user.id), { ...old, ...user });
        return true;
      }),

    findByEmail: (email) =>
      store.transaction(async (tx) => {
        const id = await tx.get(indexKey(email));
        return id === undefined ? undefined : tx.get(userKey(id));
      }),

    remove: (id) =>
      store.transaction(async (tx) => {
        const user = await tx.get(userKey(id));
        if (user === undefined) return;
        tx.delete(indexKey(user.email));
        tx.delete(userKey(id));
      }),
  };
}

if (process.argv[1] === import.meta.filename) {
  const client = new KvClient(process.env.KV_ENDPOINTS ?? '127.0.0.1:50051', { valueEncoding: 'json' });
  const users = createUserDirectory(client);
  console.log('Ada is saved:', await users.save({ id: 'ada', email: 'ada@example.com' }));
  console.log('Eve gets the same address:', await users.save({ id: 'eve', email: 'Ada@example.com' }));
  console.log('the address belongs to:', await users.findByEmail('ada@example.com'));
  await users.remove('ada');
  await client.close();
}
