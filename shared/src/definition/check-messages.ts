/** Checks the messages and requests of a game definition, and that each of them can be sent when it is full. */

import { checkCount, checkName, checkWhole, definitionError, entriesOf } from '../fields/definition-assertions.ts'
import type { MessageField, MessageFields, RequestField } from '../game/message-field.ts'
import { checkedSizeOf } from '../game/message-size.ts'
import type { UntypedDefinition } from '../game/untyped-definition.ts'
import { ANSWER_INDEX, REQUEST_NUMBER } from '../requests/rpc-format.ts'
import { CONTROL_LIMITS, type ControlLimits, SERVER_CONTROL_LIMITS } from '../wire/messages/msgpack-validator.ts'
import { checkPublic, checkRecords, hiddenField, MAX_RECORD_FIELDS } from './check-payload-fields.ts'

/** How many lists and records may stand within each other. */
const MAX_DEPTH = 4
const MAX_TEXT_LENGTH = 4_096

export function checkMessages(place: string, messages: UntypedDefinition['messages']): void {
  const toServer = entriesOf(`${place}.toServer`, messages?.toServer ?? {})
  const toClient = entriesOf(`${place}.toClient`, messages?.toClient ?? {})
  for (const [name, fields] of toServer) checkRequestFieldCount(`${place}.toServer.${name}`, fields)
  checkRecords(`${place}.toServer`, messages?.toServer, checkMessageField, isRequestField)
  checkRecords(`${place}.toClient`, messages?.toClient, checkMessageField, isRequestField)
  for (const [name, fields] of toClient) {
    if (requestIn(fields) !== undefined)
      throw definitionError([
        `${place}.toClient.${name} is a request, but only clients can ask.`,
        'Declare it under `toServer`.',
      ])
    checkSize(`${place}.toClient.${name}`, fields, SERVER_CONTROL_LIMITS)
  }
  for (const [name, fields] of toServer) {
    checkSize(`${place}.toServer.${name}`, fields, CONTROL_LIMITS)
    const request = requestIn(fields)
    if (request === undefined) continue
    checkAnswer(`${place}.toServer.${name}.answer`, request.answer)
    if (toClient.length > ANSWER_INDEX)
      throw definitionError([
        `${place}.toClient has ${toClient.length} entries, but the answers to requests need one place, too.`,
        `Declare at most ${ANSWER_INDEX}.`,
      ])
  }
}

function isRequestField(name: string, field: MessageField | undefined): field is RequestField {
  return name === REQUEST_NUMBER && field?.kind === 'request'
}

function requestIn(fields: MessageFields | undefined): RequestField | undefined {
  const field = fields?.[REQUEST_NUMBER]
  return isRequestField(REQUEST_NUMBER, field) ? field : undefined
}

function checkRequestFieldCount(place: string, fields: MessageFields): void {
  if (requestIn(fields) === undefined) return
  const names = Object.keys(fields)
  checkCount(place, names.length - 1, 0, MAX_RECORD_FIELDS - 1)
  if (names.at(-1) !== REQUEST_NUMBER)
    throw definitionError([`${place} has fields beside request(...).`, 'Put all fields into its first argument.'])
}

function checkAnswer(place: string, answer: MessageFields): void {
  checkCount(place, Object.keys(answer).length, 0, MAX_RECORD_FIELDS)
  checkFields(place, answer, 0)
  checkSize(place, answer, SERVER_CONTROL_LIMITS, true)
}

function checkFields(place: string, fields: MessageFields, depth: number): void {
  for (const [name, field] of entriesOf(place, fields)) {
    checkName(place, name)
    checkMessageField(`${place}.${name}`, field, depth)
  }
}

/** `depth` is the number of lists and records around the field. */
function checkMessageField(place: string, field: MessageField, depth = 0): void {
  if (typeof field === 'object' && field !== null && REQUEST_NUMBER in field)
    throw definitionError([`${place} is a request within a message.`, 'Declare it directly under `toServer`.'])
  if (typeof field !== 'object' || field === null || !('coding' in field)) return checkPublic(place, field)
  if ('visibility' in field && field.visibility !== 'public') throw hiddenField(place)
  if (field.kind === 'textField') checkWhole(`the length of ${place}`, field.maxLength, 1, MAX_TEXT_LENGTH)
  if (field.kind !== 'list' && field.kind !== 'record') return
  if (depth === MAX_DEPTH)
    throw definitionError([
      `${place} is a ${field.kind} within ${depth} other lists and records, but ${MAX_DEPTH} levels are the most.`,
      'Move its fields one level up.',
    ])
  if (field.kind === 'record') {
    checkCount(place, entriesOf(place, field.fields).length, 1, MAX_RECORD_FIELDS)
    return checkFields(place, field.fields, depth + 1)
  }
  checkWhole(`the greatest length of ${place}`, field.max, 1, SERVER_CONTROL_LIMITS.maxElements)
  checkMessageField(`${place}[]`, field.item, depth + 1)
}

function checkSize(place: string, fields: MessageFields, limits: ControlLimits, isAnswer = false): void {
  const size = checkedSizeOf(Object.values(fields), isAnswer)
  if (size === undefined) return
  const way = limits === CONTROL_LIMITS ? 'to the server' : 'to a client'
  const refuse = (has: number, what: string, max: number, remedy: string): void => {
    if (has > max)
      throw definitionError([`${place} can have ${has} ${what}, but a message ${way} has at most ${max}.`, remedy])
  }
  const inParts = 'Declare it shorter, and send the data in several messages.'
  refuse(size.longestBytes, 'bytes in one field', limits.maxStringBytes, inParts)
  refuse(size.bytes, 'bytes', limits.maxBytes, inParts)
  refuse(size.elements, 'values', limits.maxElements, `${inParts} A field of bytes(n) counts as one value.`)
}
