/** Checks the machine or container on which the server runs, and its Node. */

import { DEFAULT_LIMITS } from '../connections/limits.ts'
import { processVariable } from '../env/normalize-setting.ts'
import { cpuLimit, memoryLimitsReader, type ReadText, readText } from '../platform/container-limits.ts'
import { otherRuntime } from '../platform/detect-js-runtime.ts'
import { heapGauge } from '../platform/heap-limit.ts'
import { type MemoryLimits, tightestOf } from '../platform/memory-limits.ts'
import type { ServeOptions } from '../settings/serve-options.ts'
import { findUws } from '../transport/uws-module.ts'
import { type Finding, type Findings, ok, problem, warning } from './finding.ts'

const MB = 1024 ** 2
const DAY_MS = 86_400_000
/** The last day with security fixes for each version of Node, by https://github.com/nodejs/Release. */
const NODE_ENDS: Readonly<Record<number, string>> = {
  26: '2029-04-30',
  27: '2030-04-30',
}
const OLDEST_NODE = 26
const NODE_REMEDY = 'Install a Node with long-term support, from https://nodejs.org.'

export async function* checkMachine(options: ServeOptions, isRunning: boolean): Findings {
  const { transport, limits, development } = options
  const NODE_ENV = processVariable('NODE_ENV') || undefined
  // Bun and Deno only imitate a version of Node.
  if (otherRuntime() === undefined) yield checkNode(process.version, Date.now())
  yield checkDevelopment(development ?? NODE_ENV !== 'production', NODE_ENV)
  const { maxConnections = DEFAULT_LIMITS.maxConnections } = limits ?? {}
  const openFiles = checkOpenFiles(readText('/proc/self/limits'), maxConnections)
  if (openFiles !== undefined) yield openFiles
  const cpu = checkCpu(readText)
  if (cpu !== undefined) yield cpu
  yield checkMemory(memoryLimitsReader()(), heapGauge()?.limitBytes, isRunning)
  if (transport !== 'uWebSockets.js') return
  const uws = await findUws()
  yield checkWebSocketLibrary(uws.found ? undefined : uws.problem)
}

export function checkNode(version: string, nowMs: number): Finding {
  const major = Number.parseInt(version.slice(1), 10)
  if (major < OLDEST_NODE) {
    const message = `This is Node ${version}, but Tickmesh needs ${OLDEST_NODE} or newer.`
    return problem('NODE_TOO_OLD', message, 'The server may not start, or fail during a match.', NODE_REMEDY)
  }
  const end = NODE_ENDS[major]
  if (end === undefined || Date.parse(end) + DAY_MS > nowMs) return ok('NODE', `Node ${version} gets security fixes.`)
  const message = `Node ${version} has had no security fixes since ${end}.`
  return warning('NODE_ENDED', message, 'Known flaws may let anyone stop the server or read its memory.', NODE_REMEDY)
}

export function checkDevelopment(isDevelopment: boolean, nodeEnv: string | undefined): Finding {
  if (!isDevelopment) return ok('PRODUCTION', 'The server runs without the extra checks for development.')
  const why =
    nodeEnv === 'production'
      ? '--development is set'
      : `NODE_ENV is ${nodeEnv === undefined ? 'not set' : `"${nodeEnv}"`}, not "production"`
  return warning(
    'DEVELOPMENT',
    `The server runs in development: ${why}.`,
    'It computes each tick twice, so fewer players fit, and a difference ends their match.',
    'Set NODE_ENV=production, or --no-development.',
  )
}

/** `limits` is the text of /proc/self/limits. Node itself raises its limit to the highest allowed value. */
export function checkOpenFiles(limits: string | undefined, maxConnections: number): Finding | undefined {
  const [, , hard = ''] = /^Max open files\s+(\S+)\s+(\S+)/m.exec(limits ?? '') ?? []
  const max = hard === 'unlimited' ? Number.POSITIVE_INFINITY : Number(hard || Number.NaN)
  if (Number.isNaN(max)) return undefined
  const needed = maxConnections + 200
  if (max >= needed) return ok('OPEN_FILES', `A process may open ${max} files and connections.`)
  return warning(
    'OPEN_FILES',
    `A process may open only ${max} files and connections, but the server allows ${maxConnections} players.`,
    `Some ${Math.max(0, max - 200)} players get in, and further ones do not.`,
    `Allow more (systemd: LimitNOFILE=65536; Docker: --ulimit nofile=65536), or set --max-connections ${Math.max(1, max - 200)}.`,
  )
}

const LITTLE_MEMORY = 512 * MB
const NEEDED_MEMORY = 192 * MB

export function checkMemory(limits: MemoryLimits, heapBytes: number | undefined, isRunning: boolean): Finding {
  const mb = (bytes: number) => Math.round(bytes / MB)
  const [smallest] = limits
  const { name, limitBytes, usedBytes } = smallest.limitBytes < NEEDED_MEMORY ? smallest : tightestOf(limits)
  const freeBytes = limitBytes - usedBytes
  const free = `${mb(freeBytes)} of ${mb(limitBytes)} MB of memory are free in ${name}`
  const remedy = 'Give the machine or container at least 512 MB, or end other programs.'
  const effect = 'The system may end the server in the middle of matches.'
  if (limitBytes < NEEDED_MEMORY || (!isRunning && freeBytes < NEEDED_MEMORY))
    return problem('MEMORY', `Only ${free}, too little for a server.`, effect, remedy)
  if (smallest.limitBytes < LITTLE_MEMORY) {
    const message = `There are only ${mb(smallest.limitBytes)} MB of memory in ${smallest.name}, enough for a few matches.`
    return warning('MEMORY', message, effect, remedy)
  }
  const isHeapTighter = heapBytes !== undefined && heapBytes < freeBytes
  return ok('MEMORY', isHeapTighter ? `${free}. V8's heap may take ${mb(heapBytes)} MB of that.` : `${free}.`)
}

/** Looks for a CPU limit of this process's control group, or of one around it. */
export function checkCpu(read: ReadText): Finding | undefined {
  const cores = cpuLimit(read)
  if (cores === undefined) return undefined
  if (cores === Number.POSITIVE_INFINITY) return ok('CPU', 'No limit throttles the CPU.')
  return warning(
    'CPU_LIMIT',
    `A limit of the container or service allows ${Number(cores.toFixed(2))} CPU cores.`,
    'When a busy moment uses that up, the system stops the server for up to a tenth of a second, and all players see a hitch.',
    'Remove the limit (Kubernetes: resources.limits.cpu; Docker: --cpus; systemd: CPUQuota), and reserve CPU instead.',
  )
}

/** For servers that ask for uWebSockets.js. `fault` says why it cannot be used. */
export function checkWebSocketLibrary(fault: string | undefined): Finding {
  if (fault === undefined) return ok('WEBSOCKETS', 'uWebSockets.js carries the connections.')
  return warning(
    'WEBSOCKETS',
    `--transport is uWebSockets.js, but ${fault}. So the server uses ws.`,
    'All works, but each player costs more CPU.',
    'Install it as the log line "transport-missing" says, or set --transport ws.',
  )
}
