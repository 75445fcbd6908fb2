/** The parts of two packages that the bench uses. The types of nengi lack its bot, and the parser has none. */

declare module 'socket.io-msgpack-parser'

declare module 'nengi/index-es6.js' {
  interface ConnectedClient {
    readonly id: number
  }

  export interface Channel {
    addEntity(entity: object): void
    removeEntity(entity: object): void
    subscribe(client: ConnectedClient): void
    destroy(): void
  }

  interface Instance<Command> {
    onConnect(
      listener: (
        client: ConnectedClient,
        data: { fromClient: { room: string } },
        answer: (result: { accepted: boolean; text: string }) => void,
      ) => void,
    ): void
    onDisconnect(listener: (client: ConnectedClient) => void): void
    createChannel(): Channel
    getNextCommand(): { client: ConnectedClient; commands: Command[] } | undefined
    update(): void
  }

  export interface Bot<Entity> {
    readonly websocket: { send(bytes: Uint8Array): void; close(): void }
    readonly outbound: { clientTick: number; sendCommands(tick: number): void; confirmCommands(tick: number): void }
    readonly latestWorldState: { entities: { forEach(each: (entity: Entity & { nid: number }) => void): void } } | null
    connect(address: string, handshake: object): void
    handleMessage(message: ArrayBuffer): void
    readNetwork(): unknown
    addCommand(command: object): void
    onConnect(listener: (answer: { text: string }) => void): void
    onClose(listener: () => void): void
  }

  const nengi: Record<'Boolean' | 'Int4' | 'UInt8' | 'UInt16' | 'UInt32' | 'Float32' | 'RotationFloat32', number> & {
    Instance: new <Command>(config: object, web: { httpServer: object }) => Instance<Command>
    Bot: new <Entity>(config: object, protocols: object) => Bot<Entity>
    ProtocolMap: new (config: object, metaConfig: object) => object
    metaConfig: object
  }
  export default nengi
}
