/**
 * `@tickmesh/server/advanced`: the parts from which `serve` is built, for programs that use their own sockets or
 * timers.
 */

export { askDoctor, type DoctorReport, examineServer } from './doctor/doctor.ts'
export type { Finding } from './doctor/finding.ts'
export type { Examined } from './doctor/run-checks.ts'
export { RoomHost } from './host/deprecated.ts'
export type { HostOptions } from './host/host-options.ts'
export { RealTickTimer } from './real-timer.ts'
export { takeFlags } from './settings/custom-flags.ts'
export type { TickTimer } from './tick/tick-timer.ts'
export { WsTransport, type WsTransportOptions } from './transport/ws-transport.ts'
