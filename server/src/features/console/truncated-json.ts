/** Writes a value like JSON, but stops after about `max` characters. So a large or cyclic value takes no time. */
export function truncatedJson(value: unknown, max: number): string {
  if (typeof value === 'string') return JSON.stringify(value.length > max ? `${value.slice(0, max)}…` : value)
  if (typeof value !== 'object' || value === null) return String(value)
  const isList = Symbol.iterator in value
  let text = ''
  for (const item of isList ? (value as Iterable<unknown>) : Object.keys(value)) {
    if (text.length >= max) {
      text += ' …'
      break
    }
    text += `${text === '' ? '' : ', '}${isList ? '' : `${String(item).slice(0, max)}: `}`
    text += truncatedJson(isList ? item : Reflect.get(value, String(item)), Math.max(0, max - text.length - 2))
  }
  return isList ? `[${text}]` : `{${text}}`
}
