// The answers of the calls in Console.java. Times and durations are milliseconds; null is unknown or absent.

interface Answers {
  session: Visitor | null;
  login: string;
  world: World;
  throughput: { from: string; to: string; bytesPerSecond: number }[];
  statements: Record<string, Statements | undefined>;
  charts: Point[];
  health: { problems: Finding[]; losses: RegionLoss[]; regions: RegionHealth[] };
  moves: { moves: { partitions: number[]; from: string[]; to: string[] }[]; upkeep: string[] };
  tables: TableSummary[];
  counts: Record<string, Count | undefined>;
  table: TableDefinition;
  hot: { keys: { key: string; region: string; rate: { reads: number; writes: number } }[]; missing: string[] };
  row: { home: string | null; hasMoved: boolean; slot: number; copies: Copy[] };
  history: { versions: { at: number; region: string | null; row: Fields | null }[]; hasOlder: boolean; completeFrom: number };
  conflicts: { conflicts: Pair[]; domain: string | null; next: string };
  settle: boolean;
  preview: { preview: FailoverPreview; labels: Record<string, string> };
  sql: SqlAnswer;
  work: {
    node: string;
    status: { what: string; done: number; total: number; unit: string; lasted: number; rested: number; pid: number };
  }[];
  transactions: Transactions;
  feeds: Record<string, Outcome<{ table: string; members: number; lag: number }>>;
  backups: {
    backups: { name: string; domain: string | null; tables: number; upTo: number; problem: string }[];
    problems: Finding[];
  };
  demo: boolean;
}

type Refusal = { code: string; message: string };
type Outcome<T> = { value: T } | { error: Refusal };

/** Each value is JSON as text. */
type Fields = Record<string, string>;

type Visitor = { cluster: string; node: string; region: string; user: string | null; isDemo: boolean };

type World = { regions: RegionState[]; links: RegionLink[]; domains: { name: string; regions: string[] }[] };
type RegionState = {
  name: string;
  coordinates: { latitude: number; longitude: number } | null;
  nodes: number;
  answering: number | null;
  partitions: number;
  isFailedOver: boolean;
  isLeaving: boolean;
};
type RegionLink = {
  from: string;
  to: string;
  state: 'streaming' | 'lagging' | 'waiting' | 'paused' | 'parked' | 'unknown';
  why: string;
  lag: number | null;
  loss: number | null;
  changes: number;
  bytes: number;
};
type Statements = { local: number; remote: number };
type Point = {
  region: string;
  at: number;
  nodes: number;
  requests: number;
  latency: number | null;
  lag: number | null;
  disk: number;
};

type Finding = { isFailure: boolean; says: string; since: number | null; next: string };
type RegionLoss = { needsOperator: boolean | null; says: string };
type RegionHealth = { name: string; hasController: boolean; nodes: NodeHealth[]; partitions: PartitionHealth[] };
type NodeHealth = {
  name: string;
  zone: string;
  suspectedBy: number;
  figures: { replicas: number; leads: number; storedBytes: number; disk: number } | null;
};
type PartitionHealth = { id: number; leader: string | null; replicas: string[]; answering: number; storedBytes: number | null };

type TableSummary = { name: string; label: string; home: string; domains: string[]; policy: string | null };
type TableDefinition = {
  summary: TableSummary;
  key: string;
  copies: string;
  history: number;
  isTransactional: boolean;
  columns: { name: string; type: string; isKey: boolean; isRequired: boolean }[];
  indexes: { name: string; columns: string[]; isUnique: boolean; isValid: boolean }[];
};
type Count = { rows: Record<string, number>; unknown: string[] };
type Copy = { region: string; partition: number; nodes: string[]; content: Outcome<{ age: number | null; rows: Fields[] }> };

type Pair = {
  id: string;
  key: string;
  isLate: boolean;
  isOpen: boolean;
  settled: string | null;
  loser: Writing;
  lost: Fields | null;
  winner: Writing;
  present: Outcome<Present>;
};
type Writing = { region: string | null; at: number };
type Present = { row: Fields | null; isWinner: boolean };

type FailoverPreview = {
  isAlreadyFailedOver: boolean;
  tables: { table: string; heir: string | null; staysBecause: string; completeUpTo: number | null; lost: Loss }[];
  lease: number | null;
  warnings: string[];
  lostTransactions: Loss | null;
};
type Loss = { count: number; isExact: boolean };

type SqlAnswer = { results: SqlResult[]; notices: string[]; failure: SqlFailure | null; needsConfirmation: boolean };
type SqlResult = { columns: { name: string; isNumber: boolean }[]; rows: (string | null)[][]; tag: string | null };
type SqlFailure = { state: string; message: string; fields: { DETAIL?: string; HINT?: string }; position: number | null };
type Transactions = {
  oldest: { node: string; status: { id: string; age: number; state: string; isInDoubt: boolean; reason: string } }[];
  count: number;
  missing: string[];
};
