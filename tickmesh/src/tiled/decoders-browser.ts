import type { Decoders, XmlElement } from './decoders.ts'
import { mapError } from './json-reader.ts'

function elementOf({ tagName, attributes, childNodes }: Element): XmlElement {
  const nodes = Array.from(childNodes)
  return {
    name: tagName,
    attributes: Object.fromEntries(Array.from(attributes, ({ name, value }) => [name, value])),
    children: nodes.filter((node) => node instanceof Element).map(elementOf),
    text: nodes.map((node) => (node instanceof Text ? node.data : '')).join(''),
  }
}

export const decoders: Decoders = {
  parseXml(text) {
    if (typeof DOMParser === 'undefined')
      throw mapError(
        'There is no DOMParser to read XML, as in a Web Worker.',
        'Read the map in the page, or save it as JSON.',
      )
    const parsed = new DOMParser().parseFromString(text, 'application/xml')
    // Browsers report malformed XML as an element. Chromium and WebKit put headings around the message.
    const report = parsed.querySelector('parsererror')
    if (report !== null) throw new Error((report.querySelector('div') ?? report).textContent ?? '')
    return elementOf(parsed.documentElement)
  },
  unzstd: undefined,
}
