import { render } from 'preact';

import { App } from './app.tsx';
import { restoreScroll } from './remembered.ts';

const page = document.getElementById('console')!;
render(<App />, page);
restoreScroll(page);
