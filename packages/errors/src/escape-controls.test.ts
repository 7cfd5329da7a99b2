import { describe, expect, it } from '@jest/globals';

import { escapeControls, KvError } from './index.js';

const hostile = 'a\u001b[2J\n\r\u007f\u009b\u202e\u2066\u2028b';

describe('text from keys and files', () => {
  it('cannot steer a terminal through the message of an error', () => {
    expect(new KvError('corrupt', hostile).message).toBe(
      String.raw`a\u001b[2J\n\r\u007f\u009b\u202e\u2066\u2028b`,
    );
  });

  it('reads the same after a node and a client have passed it on', () => {
    expect(escapeControls(escapeControls(hostile))).toBe(escapeControls(hostile));
  });

  it('keeps its meaning in JSON, and its letters in any script', () => {
    expect(JSON.parse(escapeControls(JSON.stringify(hostile)))).toBe(hostile);
    expect(escapeControls('é שלום 👩‍💻 C:\\data')).toBe('é שלום 👩‍💻 C:\\data');
  });
});
