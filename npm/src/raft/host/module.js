// The WebAssembly module that holds the logic of a node.

import { Module } from "../../shared/module.js";
import load from "../../quorate_host.js";

export const module = new Module(load);
