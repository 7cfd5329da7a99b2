import type { FileSystem } from '../index.js';
import { withZerosAhead } from '../system/zeros-ahead.js';

/** A few sectors are enough to show every state, and keep the number of states small. */
const zeros = new Uint8Array(1_200);

/** Makes the logs run on into zeros, as on the real file system. The zeros are never cut off, as if a crash came first every time. */
export function leavingZeros(fileSystem: FileSystem): FileSystem {
  return {
    ...fileSystem,
    async create(path, options) {
      const file = await fileSystem.create(path, options);
      return options?.syncsWrites === true
        ? withZerosAhead(file, { zeros, truncate: () => Promise.resolve() })
        : file;
    },
  };
}
