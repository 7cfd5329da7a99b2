/**
 * An observer is told when a key is added, removed or changed. Ordered key lists, frozen states and
 * watches are observers.
 */
export interface KeyObserver {
  /** Is called after a change with the old and the new location. Location 0 means that the key is absent. */
  changed(previous: number, next: number): void;
  /** Is called when an expired record has lost its value but is otherwise the same. */
  valueDropped?(location: number): void;
  /** Is called when a record has got another location, by cleaning or by losing its value. */
  moved?(from: number, to: number): void;
}

/** The list of observers. It is nearly always empty, and then costs nearly nothing. */
export class KeyObservers {
  #observers: readonly KeyObserver[] = [];

  add(observer: KeyObserver): void {
    this.#observers = [...this.#observers, observer];
  }

  remove(observer: KeyObserver): void {
    this.#observers = this.#observers.filter((each) => each !== observer);
  }

  tell(previous: number, next: number): void {
    const observers = this.#observers;
    for (let index = 0; index < observers.length; index += 1) observers[index]!.changed(previous, next);
  }

  tellMoved(from: number, to: number): void {
    const observers = this.#observers;
    for (let index = 0; index < observers.length; index += 1) observers[index]!.moved?.(from, to);
  }

  tellValueDropped(location: number): void {
    for (const observer of this.#observers) observer.valueDropped?.(location);
  }
}
