/** `shareLink`: hands a link to the player in the best way that the page is allowed to use. */

/**
 * `cancelled`: the player closed the share sheet. `refused`: the browser blocks both sharing and copying, so show the
 * link as text.
 */
export type ShareResult = 'shared' | 'copied' | 'cancelled' | 'refused'

/**
 * Opens the device's share sheet, or else copies the link. Call it from a click handler. It never rejects, and also
 * works without https and in an iframe that may use neither `navigator.share` nor `navigator.clipboard`.
 *
 *     invite.onclick = async () => {
 *       const result = await shareLink(location.href)
 *       if (result === 'copied') hint.textContent = 'Link copied'
 *       if (result === 'refused') hint.textContent = location.href
 *     }
 */
export async function shareLink(url: string): Promise<ShareResult> {
  try {
    // False in an iframe that may not share. A refused `share` could use up the click, which copying needs, too.
    if (navigator.canShare?.({ url })) {
      await navigator.share({ title: document.title, url })
      return 'shared'
    }
  } catch (error) {
    if (error instanceof DOMException && error.name === 'AbortError') return 'cancelled'
  }
  if (copyByCommand(url)) return 'copied'
  try {
    await navigator.clipboard.writeText(url)
    return 'copied'
  } catch {
    return 'refused'
  }
}

/** The old way to copy needs only a click: neither https, nor the permission of the embedding page. */
function copyByCommand(text: string): boolean {
  let isCopied = false
  const copy = (event: ClipboardEvent): void => {
    event.clipboardData?.setData('text/plain', text)
    event.preventDefault()
    isCopied = event.clipboardData !== null
  }
  addEventListener('copy', copy, true)
  const isAllowed = document.execCommand?.('copy') === true
  removeEventListener('copy', copy, true)
  return isAllowed && isCopied
}
