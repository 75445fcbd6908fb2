/** What the other entries of Tickmesh use of the client. Games cannot rely on it. */

export { EndListeners } from './api/listeners.ts'
export { addStyle } from './browser/add-style.ts'
export { realHost, takeFocus } from './browser/real-host.ts'
export { readServerMessage } from './connection/read-control.ts'
export { drawnOrigin } from './input/drawn-origin.ts'
export { InputLatch } from './input/input-latch.ts'
export { regionForLink } from './join/join.ts'
export type { WrapJoins } from './room/joining.ts'
export { GameMessages, undeclared } from './session/game-messages.ts'
export { MessagesToServer } from './session/messages-to-server.ts'
export { RoomAttributes } from './session/room-attributes.ts'
