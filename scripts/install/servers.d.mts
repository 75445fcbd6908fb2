/** Types of servers.mjs, which is plain JavaScript because it can run before `npm install`. */

export type ServerProgram =
  | 'nginx'
  | 'haproxy'
  | 'caddy'
  | 'promtool'
  | 'turnserver'
  | 'etcd'
  | 'postgres'
  | 'pgbouncer'
  | 'serf'
  | 'actionlint'
  | 'consul'
  | 'kube-apiserver'

export const SERVER_PROGRAMS: readonly ServerProgram[]
/** Returns the path of a program on this machine, if there is one. */
export function findServer(name: ServerProgram): string | undefined
/** Returns the environment in which these programs find their libraries. */
export function serverEnvironment(): NodeJS.ProcessEnv
/** Unpacks the programs that this machine lacks, and returns the paths of all that it has then. */
export function ensureServers(names?: readonly ServerProgram[]): string[]
