import{e as o,f as r,g as m}from"./part-AODLCOE6.js";import"./part-3ZUBZ5Q3.js";export{r as setNotifications,o as showNotification,m as useNotifications};
