import{a as o}from"./part-53RQNVZK.js";import"./part-BZT4UAVQ.js";export{o as toggleMark};
