import { Buffer } from 'node:buffer';

import { type Codec, refused, type StandardSchema, typedCodec } from '@kv/arguments';

import { jobBytesMax } from '../limits.js';

/** Turns the data of jobs into JSON and back, by the rules of typed clients. Without a schema, a job may have no data. */
export class JobData<Output, Input> {
  readonly #codec: Codec<Input, Output>;
  readonly #isOptional: boolean;

  constructor(schema: StandardSchema<Input, Output> | undefined) {
    this.#codec = typedCodec(schema);
    this.#isOptional = schema === undefined;
  }

  encode(data: Input): string | undefined {
    if (data === undefined && this.#isOptional) return undefined;
    const text = this.#codec.plain(data, 'value') as string;
    const bytes = Buffer.byteLength(text);
    if (bytes <= jobBytesMax) return text;
    throw refused(
      `the job's data has ${bytes} bytes, ${jobBytesMax} are allowed; store it under a key, and give the job that key`,
    );
  }

  /** @throws KvError `invalid-argument` if the data does not fit the schema */
  decode(text: string | undefined): Output {
    if (text === undefined && this.#isOptional) return undefined as Output;
    const bytes = Buffer.from(text ?? 'null');
    return this.#codec.decode(bytes, 0, bytes.length, 'value');
  }
}
