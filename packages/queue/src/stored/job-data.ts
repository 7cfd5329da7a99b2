import { Buffer } from 'node:buffer';

import { type Codec, refused, type StandardSchema, typedCodec } from '@kv/arguments';

/** Turns the data, results or progress of jobs into JSON and back, by the rules of typed clients. Without a schema, there may be no value. */
export class JobData<Output, Input> {
  readonly #codec: Codec<Input, Output>;
  readonly #isOptional: boolean;
  readonly #name: 'data' | 'progress' | 'result';
  readonly #bytesMax: number;

  constructor(
    name: 'data' | 'progress' | 'result',
    bytesMax: number,
    schema?: StandardSchema<Input, Output>,
  ) {
    this.#name = name;
    this.#bytesMax = bytesMax;
    this.#codec = typedCodec(schema);
    this.#isOptional = schema === undefined;
  }

  encode(data: Input): string | undefined {
    if (data === undefined && this.#isOptional) return undefined;
    const text = this.#codec.plain(data, 'value') as string;
    const bytes = Buffer.byteLength(text);
    if (bytes <= this.#bytesMax) return text;
    throw refused(
      `the job's ${this.#name} has ${bytes} bytes, ${this.#bytesMax} are allowed; store it under a key, and give the job that key`,
    );
  }

  /** @throws KvError `invalid-argument` if the data does not fit the schema */
  decode(text: string | undefined): Output {
    if (text === undefined && this.#isOptional) return undefined as Output;
    const bytes = Buffer.from(text ?? 'null');
    return this.#codec.decode(bytes, 0, bytes.length, 'value');
  }
}

/** Returns a value as it is stored, whether or not it fits a schema. */
export function parsed(text: string | undefined): unknown {
  return text === undefined ? undefined : JSON.parse(text);
}
