import{a as o}from"./part-RXBCQFZK.js";import"./part-FTKMTQNF.js";import"./part-2CIFXTCP.js";import"./part-3OOWXOJ6.js";import"./part-5RB7SNJA.js";export{o as Devices};
