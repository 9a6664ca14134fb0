import{a as o}from"./part-ZMO5WDPF.js";import"./part-7D5WLAUI.js";import"./part-F3GGP45R.js";export{o as toggleMark};
