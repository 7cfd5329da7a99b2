/**
 * Makes the package that `npm pack` and an install from the git URL take. npm runs `prepare` for that, and names what it
 * packs; it also runs it at every install inside the checkout, where there is nothing to do. pnpm runs `prepack`.
 */
import { assemble } from './assemble.mjs';

const {
  npm_config_user_agent: agent,
  npm_lifecycle_event: event,
  npm_package_resolved: packed,
} = process.env;

if (packed !== undefined || (event === 'prepack' && agent?.startsWith('pnpm'))) await assemble();
