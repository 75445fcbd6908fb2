/** `tickmesh/controls`: keyboard, mouse, touch screen and gamepad for a game's page. */

export type { Direction } from './combine-directions.ts'
export { type ButtonOptions, type Controls, type ControlsOptions, controls } from './controls.ts'
export type { KeyCodes, MoveKeys } from './keyboard.ts'
export type { MouseButton, Pointer } from './mouse.ts'
export { type Look, type LookOptions, mouseLook } from './mouse-look.ts'
