/** In development, warns of keys and buttons in the options of `controls` that no player can press. */
import { advise, checkKeyCode, isRecord } from '@tickmesh/shared/internal'

type Given = Readonly<Record<string, unknown>>

/** The buttons of the standard mapping, in its order, as an Xbox pad names them. */
const PAD = 'A B X Y LB RB LT RT Back Start LS RS Up Down Left Right'

export function checkBindings(options: {
  buttons?: object
  keys?: object
  stick?: unknown
  gamepadIndex?: unknown
}): void {
  const { buttons, keys, stick, gamepadIndex } = options
  if (!isOff(gamepadIndex) && !(Number.isInteger(gamepadIndex) && Number(gamepadIndex) >= 0))
    warn('gamepadIndex', gamepadIndex, 'Write 0 for the first gamepad, 1 for the second, or false for none.')
  checkChoice('stick', stick, [true, false, 'left', 'both'])
  if (keys && !isRecord(keys)) warn('keys', keys, 'Write { up: ["KeyI"], down: ["KeyK"] }.')
  else for (const [way, codes] of Object.entries(keys ?? {})) checkKeys(`keys.${way}`, codes)
  for (const [name, button] of Object.entries(buttons ?? {})) {
    if (isRecord(button)) checkButton(`buttons.${name}`, button)
    else warn(`buttons.${name}`, button, 'Write buttons: { jump: { keys: ["Space"] } }.')
  }
}

function checkButton(where: string, { keys, mouse, touch, gamepad }: Given): void {
  checkKeys(`${where}.keys`, keys)
  checkChoice(`${where}.mouse`, mouse, ['left', 'right'])
  checkChoice(`${where}.touch`, touch, ['button', 'tap', 'aim', 'none'])
  // A negative number takes the default button away.
  if (isOff(gamepad) || /^-?\d+$/.test(`${gamepad}`)) return
  const numbers = PAD.split(' ').map((name, number) => `${number} for ${name}`)
  const meant = numbers.find((text) => text.toLowerCase().endsWith(` ${gamepad}`.toLowerCase()))
  warn(`${where}.gamepad`, gamepad, `Write a number: ${meant ?? numbers.join(', ')}.`)
}

function checkKeys(where: string, codes: unknown): void {
  if (Array.isArray(codes) || codes instanceof Set) for (const code of codes) checkKeyCode(`${where} of controls`, code)
  else if (!isOff(codes)) warn(where, codes, 'Write a list, such as ["Space"].')
}

function checkChoice(where: string, value: unknown, choices: readonly unknown[]): void {
  if (isOff(value) || choices.includes(value)) return
  warn(where, value, `Write one of: ${choices.map((choice) => JSON.stringify(choice)).join(', ')}.`)
}

function isOff(value: unknown): boolean {
  return value === undefined || value === null || value === false
}

function warn(where: string, value: unknown, remedy: string): void {
  const problem = `${where} of controls cannot be ${JSON.stringify(value)}.`
  advise({ code: 'UNKNOWN_OPTION', where: `${where} ${JSON.stringify(value)}`, problem, remedy })
}
