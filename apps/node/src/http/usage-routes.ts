/** The console's view of `kv usage` and `kv top`. */
import type { TopView, UsageView } from '@kv/console';

import type { NodeServices } from '../transport.js';
import { keyText } from './byte-text.js';
import { prefixIn } from './fields.js';
import type { Routes } from './http.js';
import { post } from './key-routes.js';

export function usageRoutes({ cluster }: NodeServices): Routes {
  return {
    '/api/usage': post('usage', async (fields, context): Promise<UsageView> => {
      const usage = await cluster.usage({ prefix: prefixIn(fields) }, context);
      const quotas = usage.quotas.map(({ member, quota }) => ({ member, ...quota! }));
      return { ...usage, ...withKeyTexts(usage), quotas };
    }),
    '/api/top': post('top', async (fields, context): Promise<TopView> => {
      const top = await cluster.top({ prefix: prefixIn(fields), durationMs: 0 }, context);
      return { ...top, ...withKeyTexts(top) };
    }),
  };
}

function withKeyTexts<Row extends { name: Buffer }>(rows: {
  total: Row | undefined;
  prefixes: Row[];
  keys: Row[];
}) {
  const shown = ({ name, ...figures }: Row) => ({ ...keyText(name), ...figures });
  return { total: shown(rows.total!), prefixes: rows.prefixes.map(shown), keys: rows.keys.map(shown) };
}
