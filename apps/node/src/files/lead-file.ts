/** The file with the lead of this member's time (rule *Clock lead*). Only a member that has had a lead has it. */
import { memoryDirectory } from '../options.js';
import type { NodePorts } from '../ports.js';
import { openSealedJson, sealJson } from './sealed-json.js';
import { readWholeFile, writeWholeFile } from './whole-file.js';

export interface LeadFile {
  /** The lead before this start. It is 0 if the file is missing or damaged. */
  readonly earlierMs: number;
  /** Writes the lead in the background, if it has changed or the last write has failed. */
  keep(leadMs: number): void;
  close(): Promise<void>;
}

export async function openLeadFile(
  { directory, names }: { readonly directory: string; readonly names: readonly string[] },
  { fileSystem, logger }: Pick<NodePorts, 'fileSystem' | 'logger'>,
): Promise<LeadFile> {
  const file = { directory, name: 'lead.json' };
  let isOpen = directory !== memoryDirectory;
  const bytes = await readWholeFile(file, fileSystem, names);
  const earlierMs = Number(bytes && openSealedJson(bytes)?.['leadMs']) || 0;
  let keptMs: number | undefined = earlierMs;
  let failedMs: number | undefined;
  let written = Promise.resolve();
  return {
    earlierMs,
    keep(leadMs) {
      if (!isOpen || leadMs === keptMs) return;
      keptMs = leadMs;
      written = written
        .then(() => writeWholeFile(file, sealJson({ leadMs }), fileSystem))
        .catch((error: unknown) => {
          if (leadMs !== failedMs) logger.warn({ err: error }, 'lead.json cannot be written');
          failedMs = leadMs;
          keptMs = undefined;
        });
    },
    close() {
      isOpen = false;
      return written;
    },
  };
}
