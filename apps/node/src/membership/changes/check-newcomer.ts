import { isLoopback, isWildcard } from '@kv/access';
import { type Newcomer, refusal } from '@kv/membership';
import type { ChangeRequest } from '@kv/proto';
import { parseEndpoint } from '@kv/streams';

import {
  expectAddress,
  expectId,
  expectWeight,
  expectZone,
  type Parsed,
} from '../../configuration/parsers.js';

/**
 * Checks a newcomer's settings in the way that its own flags would be checked.
 *
 * @param beside the address of an existing member
 * @throws KvError `invalid-argument`
 */
export function checkedNewcomer(told: NonNullable<ChangeRequest['add']>, beside: string): Newcomer {
  const address = valueOf('address', expectAddress(told.address));
  const hostOf = (endpoint: string): string => parseEndpoint(endpoint)?.host ?? '';
  if (isWildcard(hostOf(address)) || (isLoopback(hostOf(address)) && !isLoopback(hostOf(beside)))) {
    throw refusal(
      `other machines do not reach ${address}: give the node --host, or --advertise, with an address that they do`,
    );
  }
  return {
    id: valueOf('id', expectId(told.id)),
    address,
    zone: told.zone === '' ? '' : valueOf('zone', expectZone(told.zone)),
    weight: told.weight === 0 ? 1 : valueOf('weight', expectWeight(String(told.weight))),
  };
}

function valueOf<Value>(name: string, parsed: Parsed<Value>): Value {
  if ('problem' in parsed) throw refusal(`${name}: ${parsed.problem}`);
  return parsed.value;
}
