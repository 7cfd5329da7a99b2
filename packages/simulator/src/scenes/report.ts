const phases = ['before', 'onset', 'during', 'after'] as const;
export type Phase = (typeof phases)[number];

/** The result of one scene with one seed. It is plain data, because it is sent between processes. */
export interface SceneReport {
  readonly rows: readonly Row[];
  readonly bytesBetweenZones: number;
  readonly hasLostLock: boolean;
  /** What nodes and clients took for a fault. Only calm scenes look for it. */
  readonly falseAlarms: readonly string[];
  /** Counts the writes that could not tell the previous value. */
  readonly lostPrevious: number;
  readonly defects: readonly string[];
}

/** Sums up the operations of one kind that began in one phase. The times include those that failed. */
export interface Row {
  readonly kind: string;
  readonly phase: Phase;
  readonly count: number;
  readonly failed: number;
  readonly firstError: string | undefined;
  readonly meanMs: number;
  readonly medianMs: number;
  readonly p99Ms: number;
  readonly longestMs: number;
}

export interface Sample {
  readonly kind: string;
  readonly phase: Phase | undefined;
  readonly beganAtMs: number;
  tookMs: number;
  error: string | undefined;
}

export function rowsOf(samples: readonly Sample[]): Row[] {
  const rows: Row[] = [];
  for (const kind of new Set(samples.map((sample) => sample.kind))) {
    for (const phase of phases) {
      const chosen = samples.filter((sample) => sample.kind === kind && sample.phase === phase);
      if (chosen.length > 0) rows.push({ kind, phase, ...statisticsOf(chosen) });
    }
  }
  return rows;
}

function statisticsOf(samples: readonly Sample[]): Omit<Row, 'kind' | 'phase'> {
  const count = samples.length;
  const errors = samples.flatMap(({ error }) => error ?? []);
  const timesMs = samples.map(({ tookMs }) => tookMs).sort((a, b) => a - b);
  const quantileMs = (share: number): number => Math.round(timesMs[Math.ceil(share * count) - 1]!);
  return {
    count,
    failed: errors.length,
    firstError: errors[0],
    meanMs: Math.round(timesMs.reduce((sum, ms) => sum + ms) / count),
    medianMs: quantileMs(0.5),
    p99Ms: quantileMs(0.99),
    longestMs: quantileMs(1),
  };
}

/** Returns the report for a scene whose worker threw, hung or died. */
export function reportOfLostScene(reason: string): SceneReport {
  return {
    rows: [],
    bytesBetweenZones: 0,
    hasLostLock: false,
    falseAlarms: [],
    lostPrevious: 0,
    defects: [reason],
  };
}

export function tableOf(title: string, { rows, bytesBetweenZones }: SceneReport): string {
  const columns = ['count', 'failed', 'meanMs', 'medianMs', 'p99Ms', 'longestMs'] as const;
  const line = (label: string, cells: readonly (string | number)[]): string =>
    label.padEnd(42) + cells.map((cell) => String(cell).padStart(10)).join('');
  const cellsOf = (row: Row): number[] => columns.map((column) => row[column]);
  return [
    line(title, columns),
    ...rows.map((row) => line(`  ${row.kind} ${row.phase}`, cellsOf(row))),
    `  ${Math.round(bytesBetweenZones / 1_000)} kB between zones`,
  ].join('\n');
}
