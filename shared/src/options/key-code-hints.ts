/** Finds a key that is no `event.code`, such as `'e'` or `'UP'`, and names the code that the author meant. */

import { nearestName } from '../errors/did-you-mean.ts'
import type { Advice } from './usage-warning.ts'

/** The keys of a usual keyboard that are no letter, digit or F key. */
const USUAL = `Space Enter Escape Tab Backspace Delete Insert Home End PageUp PageDown CapsLock NumLock ScrollLock Pause
PrintScreen ContextMenu ArrowUp ArrowDown ArrowLeft ArrowRight ShiftLeft ShiftRight ControlLeft ControlRight AltLeft AltRight
MetaLeft MetaRight Backquote Minus Equal BracketLeft BracketRight Backslash Semicolon Quote Comma Period Slash NumpadAdd
NumpadSubtract NumpadMultiply NumpadDivide NumpadDecimal NumpadEnter`
const NUMBERED = /^(Key[A-Z]|(Digit|Numpad)\d|F([1-9]|1\d|2[0-4])|Lang[1-5])$/
/** Keys of other layouts, and media keys. */
const RARE =
  /^((Intl|Audio|Media|Browser|Launch|Volume|Brightness)[A-Z]\w+|OS(Left|Right)|Numpad(Equal|Comma|Backspace|Hash|Star|(Clear|Memory|Paren)\w*)|(Non)?Convert|KanaMode|Hiragana|Katakana|Help|Fn|FnLock|Eject|Power|Sleep|WakeUp|Hyper|Super|Turbo|Abort|Resume|Suspend|Again|Copy|Cut|Find|Open|Paste|Props|Select|Undo)$/
const MEANT: Readonly<Record<string, string>> = {
  ' ': 'Space',
  '`': 'Backquote',
  '-': 'Minus',
  '=': 'Equal',
  '+': 'NumpadAdd',
  '[': 'BracketLeft',
  ']': 'BracketRight',
  '\\': 'Backslash',
  ';': 'Semicolon',
  "'": 'Quote',
  ',': 'Comma',
  '.': 'Period',
  '/': 'Slash',
  spacebar: 'Space',
  return: 'Enter',
  esc: 'Escape',
  del: 'Delete',
  ctrl: 'ControlLeft',
  cmd: 'MetaLeft',
}

/** `where` names the option. Returns undefined for a right code. */
export function adviceForKey(where: string, key: unknown): Advice | undefined {
  const usual = USUAL.split(/\s/)
  const isCode = (name: string) => usual.includes(name) || NUMBERED.test(name) || RARE.test(name)
  if (typeof key === 'string' && isCode(key)) return undefined
  const small = `${key}`.toLowerCase().replace(/(?<=\w)[ _-](?=\w)/g, '')
  const last = small.replace(/^(key|digit)(?=.$)/, '').toUpperCase()
  const spelt = usual.map((code) => code.toLowerCase())
  const same = [small, `arrow${small}`, `${small}left`].find((name) => spelt.includes(name))
  const near = same ?? (small.length > 3 ? nearestName(small, spelt) : undefined)
  const guesses = [MEANT[small], `Key${last}`, `Digit${last}`, last, small.replace(/^num(pad)?/, 'Numpad')]
  const meant = [...guesses, usual[spelt.indexOf(near ?? '')]].find((code) => typeof code === 'string' && isCode(code))
  return {
    code: 'UNKNOWN_OPTION',
    where: `${where} ${JSON.stringify(key)}`,
    problem: `${where} has ${JSON.stringify(key)}, which is no \`event.code\`, so this key does nothing.`,
    remedy: meant ? `Write "${meant}".` : 'Write a code such as "KeyE", "Digit1", "Space" or "ArrowUp".',
  }
}
