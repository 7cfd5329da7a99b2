/**
 * Loaded into a node with `--import`. After SIGUSR2 the node reaches no peer, but still accepts connections.
 */
import { Socket } from 'node:net';
import process from 'node:process';

const { connect } = Socket.prototype;
const dialled = [];

Socket.prototype.connect = function (...words) {
  dialled.push(this);
  return connect.apply(this, words);
};

process.once('SIGUSR2', () => {
  Socket.prototype.connect = function () {
    this.connecting = true;
    return this;
  };
  for (const socket of dialled) socket.destroy();
});
