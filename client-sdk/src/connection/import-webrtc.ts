/** Loads the code for WebRTC, with the advisor of `link: 'auto'`. */
export const importWebRtc = () => import('./webrtc-dial.ts')
