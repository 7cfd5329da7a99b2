export interface Placed {
  readonly endsAtMs: number;
  /** The queue sets this while the item waits. */
  place: Place | undefined;
}

/** A link of a circular list. The link that marks both ends has no item. */
export class Place {
  before: Place = this;
  after: Place = this;

  constructor(readonly item?: Placed) {}
}

/** A queue from which any item can leave at any time. An item in its second lane overtakes those whose deadlines are later. */
export class WaitingQueue<Item extends Placed> {
  length = 0;
  readonly #ahead = new Place();
  readonly #behind = new Place();

  add(item: Item, goesAhead: boolean): void {
    const next = goesAhead ? this.#placeAfter(item) : this.#behind;
    const place = new Place(item);
    place.before = next.before;
    place.after = next;
    next.before.after = place;
    next.before = place;
    item.place = place;
    this.length += 1;
  }

  remove(item: Item): void {
    const { before, after } = item.place!;
    before.after = after;
    after.before = before;
    item.place = undefined;
    this.length -= 1;
  }

  /** The queue must not be empty. */
  takeFirst(): Item {
    const ahead = this.#ahead.after.item;
    const behind = this.#behind.after.item;
    const isAhead = ahead !== undefined && !endsLater(ahead, behind);
    const item = (isAhead ? ahead : behind) as Item;
    this.remove(item);
    return item;
  }

  /**
   * The second lane is sorted by deadline. Otherwise an item that may not overtake yet would hold up those that may. The search goes from
   * both ends, because a retry belongs near the front of a long lane, and a new write near its back.
   */
  #placeAfter(item: Item): Place {
    let back = this.#ahead;
    for (let front = back.after; endsLater(back.before.item, item); front = front.after) {
      if (endsLater(front.item, item)) return front;
      back = back.before;
    }
    return back;
  }
}

/** Deadlines that are computed from the time left are rounded up, so a difference of up to 2 ms does not count. */
function endsLater(item: Placed | undefined, other: Placed | undefined): boolean {
  return item !== undefined && other !== undefined && item.endsAtMs - 2 > other.endsAtMs;
}
