/** `tickmesh/client`: join a game from a page. */
export * from '@tickmesh/client'
export { type RoomAddress, type RoomAddressOptions, roomAddress } from './client-state/room-in-url.ts'
export { type ShareResult, shareLink } from './client-state/share-link.ts'
