/** What the other entries of Tickmesh use of the client. Games cannot rely on it. */

export { readServerMessage } from './connection/read-control.ts'
export { regionForLink } from './join.ts'
export { EndListeners } from './listeners.ts'
export { addStyle } from './page/add-style.ts'
export { drawnOrigin } from './play/drawn-origin.ts'
export { InputLatch } from './play/input-latch.ts'
export { realHost, takeFocus } from './real-host.ts'
export { GameMessages, undeclared } from './session/game-messages.ts'
export { MessagesToServer } from './session/messages-to-server.ts'
export { RoomAttributes } from './session/room-attributes.ts'
export type { WrapJoins } from './joining.ts'
