/** The browser remembers the theme and the scroll position. A browser that blocks its storage only forgets them. */
type Store = 'localStorage' | 'sessionStorage';

export function recall(store: Store, name: string): string | undefined {
  try {
    return window[store].getItem(`kv-console ${name}`) ?? undefined;
  } catch {
    return undefined;
  }
}

export function remember(store: Store, name: string, text: string): void {
  try {
    window[store].setItem(`kv-console ${name}`, text);
  } catch {
    // The page works without it.
  }
}

/** Returns to the scroll position after a reload. The browser tries that too early, while the page is still empty. */
export function restoreScroll(page: HTMLElement): void {
  addEventListener('pagehide', () => remember('sessionStorage', 'scroll', String(scrollY)));
  const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  const top = recall('sessionStorage', 'scroll');
  if (top === undefined || navigation?.type === 'navigate') return;
  // The page grows with each answer, so the position is set again until the user takes over.
  const observer = new ResizeObserver(() => scrollTo({ top: Number(top) }));
  observer.observe(page);
  for (const type of ['wheel', 'pointerdown', 'keydown', 'popstate'])
    addEventListener(type, () => observer.disconnect(), { once: true, passive: true });
}
