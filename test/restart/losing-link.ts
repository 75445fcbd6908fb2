const LOST = { code: 'CONNECTION_LOST', message: '' }

/**
 * Wraps a client's link. `cut` breaks it in place of the first message that has `text`. With `silence`, nothing passes
 * from then on, and neither end notices.
 */
export function losing(link, text, how = 'cut', onLoss = () => {}) {
  let isLost = false
  const has = (bytes) => Buffer.from(bytes).includes(text)
  function passes(bytes) {
    if (isLost || !has(bytes)) return !isLost
    isLost = true
    onLoss()
    if (how === 'cut') link.close(LOST)
    return false
  }
  const isSilent = () => isLost && how === 'silence'
  return {
    ordered: link.ordered,
    bufferedBytes: 0,
    attach: (receiver) =>
      link.attach({
        onMessage: (lane, bytes) => passes(bytes) && receiver.onMessage(lane, bytes),
        onClose: (reason) => isSilent() || receiver.onClose(reason),
      }),
    send: (lane, bytes) => passes(bytes) && link.send(lane, bytes),
    close: (reason) => isSilent() || link.close(reason),
  }
}
