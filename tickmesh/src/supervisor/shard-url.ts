/** `--shard-url`: gives each shard of `tickmesh start --shards` a port of its own, on which its players play. */

import type { ServeOptions, Variables } from '@tickmesh/server'
import { takeFlags } from '@tickmesh/server/internal'
import { ProjectError } from '../project/project-error.ts'

/** Leaves room for the ports of 24 shards during a release. */
const MAX_PORT = 65_000
const REMEDY = `Name this machine as players reach it, and the first shard's port (up to ${MAX_PORT}): --shard-url ws://game.example:9001`

/** `args` are the other flags. */
export function takeShardUrl(given: readonly string[], variables: Variables) {
  const { values, rest: args } = takeFlag(given)
  const text = values['shard-url'] || variables.TICKMESH_SHARD_URL
  if (!text) return { shardUrl: undefined, args }
  const shardUrl = /^wss?:\/\//.test(text) && URL.canParse(text) ? new URL(text) : undefined
  const port = Number(shardUrl?.port)
  if (port >= 1 && port <= MAX_PORT) return { shardUrl, args }
  throw new ProjectError(`--shard-url is "${text}", but must begin with ws:// or wss://, and have a port. ${REMEDY}`)
}

function takeFlag(given: readonly string[]) {
  try {
    return takeFlags(given, { 'shard-url': { type: 'string' } })
  } catch {
    throw new ProjectError(`--shard-url needs a value. ${REMEDY}`)
  }
}

/** `number` counts from 1. */
export function portOfShard(first: URL, number: number): { readonly port: number; readonly url: string } {
  const port = Number(first.port) + number - 1
  const url = new URL(first)
  url.port = String(port)
  return { port, url: url.href }
}

/** The page comes from the shared port, which is another origin than a shard's own port. */
export function withOwnPage(origins: ServeOptions['origins'] = [], { protocol, hostname }: URL, pagePort: number) {
  return origins === '*' ? origins : [...origins, `${protocol.replace('ws', 'http')}//${hostname}:${pagePort}`]
}
