// What a host needs of its network.

/** The largest frame: an append with one large command. */
export const MOST_BYTES = 8 << 20;

/**
 * What two members tell each other when they connect.
 *
 * @typedef {object} Identity
 * @property {number} id The ID of the member.
 * @property {string} disk The random ID of its storage, by which its peers notice that it has lost its files.
 * @property {string} [founders] A hash of the first voters, by which they notice that they were given different lists.
 * @property {string} [service] What a host other than Raft's runs, with the name of its group. Pass it on unchanged.
 */
/**
 * A connection to a peer. It delivers frames in order, and loses none until it closes.
 *
 * @typedef {object} Link
 * @property {boolean} isOpen
 * @property {(type: number, contents: Uint8Array) => void} send Sends a frame. Copy `contents` before you return.
 * @property {() => Promise<boolean>} ping Resolves with true when the peer has received all earlier frames, or with
 *   false if the link closes first.
 * @property {() => void} close Ends the link after what was sent. The transport connects again later.
 * @property {() => void} [terminate] Ends the link at once.
 * @property {number} [queued] The bytes that the network has not taken yet.
 * @property {() => void} [pause] Stops reading until `resume`.
 * @property {() => void} [resume]
 */
/**
 * The host's end of a link.
 *
 * @typedef {object} Receiver
 * @property {(type: number, contents: Uint8Array) => void} frame Takes a frame. If it throws, close the link.
 * @property {() => void} closed Call it once, when either end has closed the link.
 */
/**
 * The network of one member. The host trusts every peer that it connects.
 *
 * @typedef {object} HostTransport
 * @property {(own: Identity, accept: (peer: Identity, link: Link) => Receiver) => Promise<void> | void} open Starts
 *   to connect to the peers, and calls `accept` for each new link.
 * @property {() => Promise<void> | void} close Closes all links. The host calls it when it stops.
 */
