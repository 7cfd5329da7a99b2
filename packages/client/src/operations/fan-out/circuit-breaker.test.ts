import { describe, expect, it } from '@jest/globals';

import { breakerFailuresMax, breakerRestMs, breakerSample } from '../../limits/routing.js';
import { CircuitBreaker } from './circuit-breaker.js';

function use(breaker: CircuitBreaker, { attempts, failures }: { attempts: number; failures: number }): void {
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    expect(breaker.allows(0)).toBe(true);
    if (attempt < failures) breaker.failed(0);
  }
}

describe('a circuit breaker', () => {
  it('opens for a while after too many failures in one sample', () => {
    const breaker = new CircuitBreaker();
    use(breaker, { attempts: breakerFailuresMax + 1, failures: breakerFailuresMax + 1 });
    expect(breaker.allows(0)).toBe(false);
    expect(breaker.allows(breakerRestMs - 1)).toBe(false);
    expect(breaker.allows(breakerRestMs)).toBe(true);
  });

  it('stays closed if few attempts fail', () => {
    const breaker = new CircuitBreaker();
    for (let sample = 0; sample < 3; sample += 1) {
      use(breaker, { attempts: breakerSample, failures: breakerFailuresMax });
    }
    expect(breaker.allows(0)).toBe(true);
  });
});
