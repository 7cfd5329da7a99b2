import { type Inflict, targetOf } from './fault.js';

type ClockFault = 'clock-jump-forward' | 'clock-jump-back' | 'clock-step' | 'clock-rate' | 'clock-freeze';

export const clockFaults: Record<ClockFault, Inflict> = {
  'clock-jump-forward': (fault, surroundings) => jump(fault, surroundings, farMs(fault.amount)),
  'clock-jump-back': (fault, surroundings) => jump(fault, surroundings, -farMs(fault.amount)),
  /** The step is small enough to go unnoticed, as on badly synchronised clocks. */
  'clock-step': (fault, surroundings) => jump(fault, surroundings, (fault.amount - 0.5) * 480),
  'clock-rate': (fault, surroundings) => {
    const { clock } = targetOf(fault, surroundings);
    const before = clock.rate;
    // The rate is off by up to 1 %. That is far worse than any crystal, but happens on a starved virtual
    // machine.
    clock.setRate(before * (1 + (fault.amount - 0.5) * 0.02));
    return () => clock.setRate(before);
  },
  'clock-freeze': (fault, surroundings) => {
    const { clock } = targetOf(fault, surroundings);
    clock.freeze();
    return () => clock.thaw({ catchUp: fault.amount < 0.5 });
  },
};

/** Maps a severity to a jump of 200 ms to one hour. */
function farMs(amount: number): number {
  return 200 * 18_000 ** (amount * amount);
}

function jump(...[fault, surroundings, byMs]: [...Parameters<Inflict>, number]) {
  const { clock } = targetOf(fault, surroundings);
  const jumpBy = (ms: number): void => {
    clock.jump(ms);
    surroundings.evidence.clockJumped();
  };
  jumpBy(byMs);
  return () => jumpBy(-byMs);
}
