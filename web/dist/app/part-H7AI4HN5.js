import{e as o,f as r,g as m}from"./part-L2TOSER6.js";import"./part-4YC2SM3S.js";export{r as setNotifications,o as showNotification,m as useNotifications};
