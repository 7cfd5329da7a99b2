import { useEffect, useState } from 'preact/hooks';

import type { QueueAnswer, QueueChange, QueueChangeResult } from '../src/api.js';
import { request } from './request.ts';

export interface OpenQueue {
  /** The answer is undefined until the first one has arrived. */
  readonly answer?: QueueAnswer | undefined;
  /** Says why the answer is missing or may be out of date. */
  readonly staleReason?: string | undefined;
  /** The outcome of the user's last change. */
  readonly outcome?: string | Error | undefined;
  readonly isChanging: boolean;
  /** @param done says what has happened, if the change succeeds */
  readonly change: (change: QueueChange, done: string) => void;
}

/** The node reads a queue only every ten seconds, and answers from memory in between. */
const intervalMs = 2_000;

/** Keeps one queue current. The name must stay the same, so give the component that name as its key. */
export function useQueue(name: string): OpenQueue {
  const [read, setRead] = useState<Pick<OpenQueue, 'answer' | 'staleReason'>>({});
  const [outcome, setOutcome] = useState<OpenQueue['outcome']>();
  const [isChanging, setIsChanging] = useState(false);
  const [changes, setChanges] = useState(0);

  // Each change begins the polling anew, so an answer from before it cannot bring a removed job back.
  useEffect(() => {
    let isCurrent = true;
    let timer: ReturnType<typeof setTimeout>;
    const look = async (): Promise<void> => {
      const news = await request<QueueAnswer>('queue', { name }).then(
        (answer) => ({ answer, staleReason: undefined }),
        (error: unknown) => ({ staleReason: (error as Error).message }),
      );
      if (!isCurrent) return;
      setRead((last) => ({ ...last, ...news }));
      lookLater();
    };
    const lookLater = (): void => {
      timer = setTimeout(() => (document.hidden ? lookLater() : void look()), intervalMs);
    };
    void look().then(() => isCurrent && changes > 0 && setIsChanging(false));
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [changes]);

  const change = async (wanted: QueueChange, done: string): Promise<void> => {
    setIsChanging(true);
    setOutcome(undefined);
    try {
      const { isApplied } = await request<QueueChangeResult>('change-queue', wanted);
      const otherCause = wanted.action === 'retry' ? ', or another job has its id' : '';
      setOutcome(isApplied ? done : new Error(`The job is no longer dead${otherCause}.`));
    } catch (error) {
      setOutcome(error as Error);
    }
    setChanges((count) => count + 1);
  };
  return {
    ...read,
    outcome,
    isChanging,
    change: (wanted, done) => void (isChanging || change(wanted, done)),
  };
}
