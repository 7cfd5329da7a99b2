import type { RefObject } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

/**
 * Returns a ref for an element with a `tabIndex`. That element takes the focus when the focused control in it is removed,
 * because a user of a keyboard or a screen reader would otherwise lose their place.
 */
export function useKeptFocus<Kept extends HTMLElement>(): RefObject<Kept | null> {
  const kept = useRef<Kept>(null);
  useLayoutEffect(() => {
    const element = kept.current!;
    let focused: Node | undefined;
    element.addEventListener('focusin', ({ target }) => (focused = target as Node));
    const observer = new MutationObserver(() => {
      if (focused?.isConnected !== false) return;
      focused = undefined;
      if (document.activeElement === document.body) element.focus({ preventScroll: true });
    });
    observer.observe(element, { childList: true, subtree: true });
    return () => observer.disconnect();
  }, []);
  return kept;
}
