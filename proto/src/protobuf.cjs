/**
 * protobufjs needs a global `TextDecoder` while it loads, which the jsdom environment of jest lacks. This file is CommonJS, because
 * jest and bundlers would load the library before an ES module could set that global.
 */
globalThis.TextDecoder ??= require('node:util').TextDecoder;

module.exports = require('protobufjs/minimal.js');
