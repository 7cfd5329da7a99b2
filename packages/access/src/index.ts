// Authorization.
export { type Action, actions, type Identity, memberUnit, refusalOf } from './decide.js';
export { Grants, type Right, rights, startsWith } from './grants.js';

// Users and their secrets.
export {
  createToken,
  digestOf,
  isSameSecret,
  isUnchangedUser,
  type User,
  userOfToken,
} from './tokens.adapter.js';
export { parseUsers, type UserEntry, type Users, withoutUser, withUser } from './users-file.js';
export { usersFileBytesMax } from './limits.js';
export { BlockingUsersParser, type UsersParser } from './users-parser.js';
export { ThreadedUsersParser } from './threaded-users-parser.adapter.js';

// Who can reach a host.
export { isLoopback, isWildcard } from './hosts.js';

// A node's configuration file is read with the same strict parser.
export { parseYaml } from './yaml.adapter.js';
