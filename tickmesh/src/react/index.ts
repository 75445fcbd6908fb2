/** `tickmesh/react`: hooks for game clients built with React. */
export { useConfirmLeave } from './use-confirm-leave.ts'
export { useControls } from './use-controls.ts'
export { type Hall, type HallOptions, useHall } from './use-hall.ts'
export { type JoinedLobby, type LobbyTarget, type UseLobbyOptions, useChat, useLobby } from './use-lobby.ts'
export { type UsedRequest, useRequest } from './use-request.ts'
export {
  type JoinedRoom,
  type JoinedRooms,
  type JoinTarget,
  useAttributes,
  useFrame,
  useNotice,
  usePlayers,
  useRoom,
  useRooms,
  useView,
} from './use-room.ts'
export { type RoomAddress, type RoomAddressOptions, useRoomAddress } from './use-room-address.ts'
export { useRoomState } from './use-room-state.ts'
export { useStatusLine } from './use-status-line.ts'
export { type TextInput, useTextInput } from './use-text-input.ts'
