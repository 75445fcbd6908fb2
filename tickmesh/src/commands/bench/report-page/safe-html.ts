/**
 * Builds HTML as text. All inserted values are escaped, so nothing in a result can become a tag, an attribute or a
 * script.
 */

/** Text that is safe to insert as HTML. Create it only with `html`, or from text that this package wrote itself. */
export class SafeHtml {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

export type HtmlPart = SafeHtml | string | number | readonly SafeHtml[] | undefined

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
}

function escaped(text: string): string {
  return text.replaceAll(/[&<>"']/g, (character) => ENTITIES[character] ?? '')
}

function textOf(part: HtmlPart): string {
  if (part === undefined) return ''
  if (part instanceof SafeHtml) return part.text
  if (typeof part === 'object') return part.map(({ text }) => text).join('')
  return escaped(String(part))
}

export function html(strings: TemplateStringsArray, ...parts: readonly HtmlPart[]): SafeHtml {
  return new SafeHtml(strings.map((text, at) => text + textOf(parts[at])).join(''))
}

/**
 * Returns a script element that contains data as JSON. Every `<` in it is escaped, so that the data cannot end the
 * element.
 */
export function dataBlock(id: string, data: unknown): SafeHtml {
  const json = JSON.stringify(data)
    .replaceAll('<', '\\u003c')
    .replaceAll('\u2028', '\\u2028')
    .replaceAll('\u2029', '\\u2029')
  return new SafeHtml(`<script type="application/json" id="${escaped(id)}">${json}</script>`)
}

export function scriptBlock(code: string): SafeHtml {
  return new SafeHtml(`<script>${code.replaceAll(/<\/(script)/gi, '<\\/$1')}</script>`)
}

export function styleBlock(css: string): SafeHtml {
  return new SafeHtml(`<style>${css.replaceAll(/<\/(style)/gi, '<\\/$1')}</style>`)
}

export function fact(name: string, value: string): SafeHtml {
  return html`<div><dt>${name}</dt><dd>${value}</dd></div>`
}
