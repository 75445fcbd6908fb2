/**
 * Finds code that would behave differently in a production client. There, the constants of `#texts` are false, also for
 * the server of an offline game. So they may only choose a text, or guard a check.
 */
import { type ESTree, parseSync } from 'vite'
import type { SourceFile } from './source-file.ts'

const SWITCH = /\b(FULL_TEXTS|CHECKS_DEFINITIONS)\b/
/** Functions that only throw, warn, or change how a console or a test runner sees an object. */
const CHECK = /^(check[A-Z]\w*|refuse\w*|entriesOf|nameHabits|printAsPlain|actAsArray)$/

/** Other uses, by file name and a part of their line or the next. No game may play differently without their code. */
const EXCEPTIONS: Readonly<Record<string, readonly string[]>> = {
  'body-state.ts': ['return Object.assign(field, {', '{ remedy:'],
  'compile.ts': ['{ advice:'],
  'control-codec.ts': ['return usageError('],
  'rules-diagnostics.ts': ['of game.advice'],
  // Both watch the prediction, and report mistakes.
  'join-custom-transport.ts': ['const { report'],
  'press-payload-queues.ts': ['this.overflowed ='],
  // A room's observers only warn, and only a development client has any.
  'join-handshake.ts': ['of room.observers'],
  'joined-room.ts': ['checkedSample(', 'throw undeclared(', "'corrections'", 'of this.observers'],
  'net-graph.ts': ['showTopCorrections('],
  // Throws if a motion reads an unknown name.
  'detect-motion-inputs.ts': ['const known ='],
  'quantize.ts': ['return usageError('],
  'row-view.ts': ['const REASONS'],
  'step-read-monitor.ts': ['!development) return'],
  'websocket-link.ts': ['remedy + cause', 'socket.onerror =', 'bytes.fill(POISON)'],
}

const isSwitch = (node: ESTree.Node) => node.type === 'Identifier' && SWITCH.test(node.name)

/** The `a` of `a && b && c`. */
function firstOperand(node: ESTree.Node): ESTree.Node {
  return node.type === 'LogicalExpression' && node.operator === '&&' ? firstOperand(node.left) : node
}

function isText(node: ESTree.Node | null): boolean {
  if (node?.type === 'ArrayExpression') return node.elements.some(isText)
  return node?.type === 'TemplateLiteral' || (node?.type === 'Literal' && typeof node.value === 'string')
}

function isCheck(node: ESTree.Node): boolean {
  if (node.type === 'BlockStatement') return node.body.every(isCheck)
  if (node.type === 'IfStatement') return node.alternate === null && isCheck(node.consequent)
  if (node.type === 'ForOfStatement') return isCheck(node.body)
  if (node.type === 'ExpressionStatement') return isCheck(node.expression)
  if (node.type === 'CallExpression') return node.callee.type === 'Identifier' && CHECK.test(node.callee.name)
  return node.type === 'ThrowStatement'
}

/** The part of `node` that may be a switch. */
function allowedIn(node: ESTree.Node): ESTree.Node | undefined {
  if (node.type === 'VariableDeclarator') return node.id
  if (node.type === 'LogicalExpression' && isText(node.right)) return firstOperand(node)
  if (node.type === 'IfStatement' && isCheck(node)) return firstOperand(node.test)
  if (node.type === 'ConditionalExpression' && [node.consequent, node.alternate].some(isText)) return node.test
  return undefined
}

/** Returns the offsets of the switches that neither choose a text nor guard a check. */
function otherUses(node: ESTree.Node): number[] {
  if (isSwitch(node)) return [node.start]
  if (node.type === 'ImportSpecifier' && isSwitch(node.local)) return []
  if (node.type === 'ExportSpecifier' && isSwitch(node.exported)) return []
  if (node.type === 'FunctionDeclaration' && /^check[A-Z]/.test(node.id?.name ?? '')) return []
  const children: ESTree.Node[] = Object.values(node)
    .flat()
    .filter((child) => child?.type !== undefined)
  return children.flatMap(otherUses).filter((at) => at !== allowedIn(node)?.start)
}

/** Returns `file:line text` for each use that is neither a text, nor a check, nor an exception. */
export function switchedBehaviour({ path, lines }: SourceFile): string[] {
  const text = lines.join('\n')
  if (!SWITCH.test(text)) return []
  const exceptions = EXCEPTIONS[path.slice(path.lastIndexOf('/') + 1)] ?? []
  return otherUses(parseSync(path, text).program).flatMap((at) => {
    const number = text.slice(0, at).split('\n').length
    const [line = '', next = ''] = lines.slice(number - 1)
    return exceptions.some((part) => (line + next).includes(part)) ? [] : [`${path}:${number} ${line.trim()}`]
  })
}
