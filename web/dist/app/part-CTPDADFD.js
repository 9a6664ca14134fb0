import{a as o}from"./part-2ITJAOTY.js";import"./part-TGF44FVW.js";import"./part-5K66VRNY.js";import"./part-PWGTP2WI.js";export{o as Hits};
