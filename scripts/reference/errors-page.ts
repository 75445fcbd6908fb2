/** Lists error codes, the findings of `tickmesh check`, and the cluster's events, each with the comment above it. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { CLUSTER_EVENTS } from '../../server/src/core/cluster-events.ts'
import { type NetErrorCode, retryOf } from '../../shared/src/index.ts'
import { code, pageOf, tableOf } from './markdown.ts'

const ERRORS = `## Error codes

Every Tickmesh error is a \`NetError\`. Compare its \`code\`, because its \`message\` may change. Its \`text\` names the problem and the \`remedy\`. A refused join may also have \`retryAfterMs\`, or a persistent room's home \`region\`.

\`room.onClose\`, \`onLeave\` and \`onDisconnect\` get the same codes, as \`{ code, message }\`. \`retryOf(code)\` says whether a client should join again, and \`keepPlaying\` and \`useRoom\` follow it.`

const FINDINGS = `## Findings of \`tickmesh check\`

Each finding comes with its place and its fix. See [what the check covers](../manual/commands.md#what-the-check-covers).`

const EVENTS = `## Cluster events

A shard logs these, with details in the \`message\`. Events of level \`info\` need no action.`

/** A member of a union of strings, or a key of an object, with the doc comment above it. */
const MEMBER = /^ {2}(?:\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\n {2})?(?:\| '(\w+)'$|'?([\w-]+)'?: '(?:warn|error)',$)/gm

function commentsIn(root: string, file: string): [name: string, comment: string][] {
  return Array.from(readFileSync(join(root, file), 'utf8').matchAll(MEMBER), ([, comment, member, key]) => {
    const name = member ?? key ?? ''
    if (comment === undefined) throw new Error(`${name} in ${file} needs a doc comment.`)
    return [name, comment.replaceAll(/\n\s*\*/g, ' ')]
  })
}

export function errorsPage(root: string): string {
  const levels: Readonly<Record<string, string>> = CLUSTER_EVENTS
  const errors = commentsIn(root, 'shared/src/errors/error-codes.ts')
  const findings = commentsIn(root, 'tickmesh/src/testing/check/finding-codes.ts')
  const events = commentsIn(root, 'server/src/core/cluster-events.ts')
  return pageOf('Errors', 'the comments at the codes', [
    ERRORS,
    tableOf(
      ['code', 'retry', 'cause and fix'],
      errors.map(([name, about]) => [code(name), retryOf(name as NetErrorCode), about]),
    ),
    FINDINGS,
    tableOf(
      ['code', 'cause'],
      findings.map(([name, about]) => [code(name), about]),
    ),
    EVENTS,
    tableOf(
      ['event', 'level', 'cause and fix'],
      events.map(([name, about]) => [code(`cluster-${name}`), levels[name] ?? '', about]),
    ),
  ])
}
