/** A pure decision: what happened goes in, what to do comes out. No promise, clock or I/O. */
export interface Core<Input, Effect> {
  step(input: Input | OperationEvent): readonly Effect[];
}

/** The events that any operation can get. */
export type OperationEvent =
  /** Replicas that have not answered by now are thought to hang. */
  { readonly kind: 'soft-timeout' } | { readonly kind: 'deadline' } | { readonly kind: 'client-gone' };
