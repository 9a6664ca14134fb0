import{a as o}from"./part-YNNHEFWQ.js";import"./part-53VWBOZ7.js";import"./part-XJDSAQWK.js";import"./part-AIBQXFPO.js";import"./part-22DNNPAY.js";import"./part-NXQ5OKCL.js";export{o as Forward};
