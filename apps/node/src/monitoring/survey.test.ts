import { expect, it } from '@jest/globals';
import { createManualClock } from '@kv/testing';

import type { Member } from '../membership/views/members.js';
import { Survey, type SurveyPorts } from './survey.js';

it('closes the connection to an address that no member has any more', async () => {
  const open = new Set<string>();
  const connect = (address: string) => {
    open.add(address);
    return { close: () => open.delete(address) };
  };
  let addresses = ['b:1', 'c:1'];
  const survey = new Survey({
    self: 1,
    members: () => addresses.map((address, index) => ({ number: 2 + index, address }) as Member),
    clock: createManualClock(),
    transport: { connect },
  } as unknown as SurveyPorts);
  await survey.take();
  addresses = ['b:1', 'moved:1'];
  await survey.take();
  expect([...open]).toEqual(addresses);
});
