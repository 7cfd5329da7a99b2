import assert from 'node:assert/strict';

/** Hands out the shell commands in some sections of the deploy page. A test has to take all of them, in their order. */
export class Page {
  #blocks;

  constructor(text, sections) {
    this.#blocks = text
      .split(/^## /m)
      .filter((section) => sections.includes(section.split('\n', 1)[0]))
      .flatMap((section) => section.split(/^### /m))
      .flatMap((part) =>
        [...part.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, commands]) => ({
          heading: part.split('\n', 1)[0],
          commands,
        })),
      );
  }

  /** Returns the next block of commands, which has to stand under this heading. */
  next(heading) {
    const block = this.#blocks.shift();
    assert.equal(block?.heading, heading);
    return block.commands;
  }

  end() {
    assert.deepEqual(this.#blocks, []);
  }
}
