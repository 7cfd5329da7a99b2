// Authorization.
export { type Action, actions, type Identity, memberUnit, refusalOf } from './decide.js';
export { Grants, type Right, rights, startsWith } from './grants.js';

// Users and their secrets.
export { createToken, digestOf, isSameSecret, userOfToken } from './tokens.adapter.js';
export { parseUsers, type User, type UserEntry, type Users, withoutUser, withUser } from './users-file.js';

// A node's configuration file is read with the same strict parser.
export { parseYaml } from './yaml.adapter.js';
